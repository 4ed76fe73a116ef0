"""What can happen to a nomination beside its route: holds, consultations, waivers, complaints and corrections."""

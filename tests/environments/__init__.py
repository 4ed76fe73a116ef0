"""Code that starts what tests run against: Temporal, the service, a browser and the demonstration province."""

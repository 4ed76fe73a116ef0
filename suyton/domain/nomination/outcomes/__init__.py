"""How a nomination ends: the codes and reasons of its results, and the recovery after a cancellation."""

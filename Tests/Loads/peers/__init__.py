"""The systems that scripts/bench measures beside Rookery, and their loads."""

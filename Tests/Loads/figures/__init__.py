"""The published figures: how they are measured, stored and shown."""

"""Code that the Python programs of bench, chaos and the tests share."""

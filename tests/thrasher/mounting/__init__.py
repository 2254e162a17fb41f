"""Applications of web frameworks in modules, compared with their usual servers. See README.md."""

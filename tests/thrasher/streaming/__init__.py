"""Downloads and uploads through the routes of modules, during kills and reloads. See README.md."""

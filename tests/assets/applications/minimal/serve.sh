#!/bin/bash
# serve.sh PORT: runs the prepared application on Kestrel.
cd "$(dirname "$0")/server" || exit
exec dotnet app_minimal.dll --urls "http://127.0.0.1:$1" --environment Production --Logging:LogLevel:Default Warning

# Replaces Microsoft's runtime image in "./portal soak compose". The context is the local .NET installation.
FROM debian:13-slim
COPY dotnet /usr/share/dotnet/
COPY host /usr/share/dotnet/host
COPY shared /usr/share/dotnet/shared

FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /src
COPY . .
# Analyzers take longer than the compiler, and a newer SDK may add rules that fail the build.
RUN dotnet publish Server/Server.csproj -c Release -p:RunAnalyzers=false -o /out

# "backup" needs a pg_dump at least as new as the database. Debian 13 has 17; the base of Microsoft's runtime image has 16.
FROM debian:13-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates curl libicu76 postgresql-client-17 tzdata \
  && rm -rf /var/lib/apt/lists/*
ENV PG_BIN=/usr/lib/postgresql/17/bin
COPY --from=mcr.microsoft.com/dotnet/aspnet:11.0 /usr/share/dotnet /usr/share/dotnet
RUN ln -s /usr/share/dotnet/dotnet /usr/bin/dotnet
WORKDIR /app
COPY --from=build /out .
EXPOSE 5080
# "up" gives up for good on an unhealthy portal, so allow for a first start on a slow machine. The first success ends the start period.
HEALTHCHECK --interval=30s --timeout=20s --start-period=10m CMD curl -fs http://127.0.0.1:5080/readyz || exit 1
ENTRYPOINT ["dotnet", "ClusterPortal.Server.dll", "--urls", "http://0.0.0.0:5080"]

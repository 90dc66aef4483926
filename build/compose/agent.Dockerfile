FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /src
COPY . .
# Analyzers take longer than the compiler, and a newer SDK may add rules that fail the build.
RUN dotnet publish Agent/Host/Agent.Host.csproj -c Release -p:RunAnalyzers=false --use-current-runtime -o /out

FROM debian:13-slim
RUN apt-get update && apt-get install -y --no-install-recommends busybox ca-certificates curl && rm -rf /var/lib/apt/lists/*
COPY --from=build /out/clusterportal-agent /usr/local/bin/
COPY build/compose/agent.sh /usr/local/bin/
# Each check starts a .NET process, which competes with the agents for CPU.
HEALTHCHECK --interval=30s --timeout=20s --start-period=60s CMD clusterportal-agent status >/dev/null || exit 1
ENTRYPOINT ["/usr/local/bin/agent.sh"]

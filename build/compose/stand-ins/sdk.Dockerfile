# Replaces Microsoft's SDK image in "./portal soak compose". The context is the local .NET installation.
FROM debian:13-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libicu76
COPY . /usr/share/dotnet
RUN ln -s /usr/share/dotnet/dotnet /usr/bin/dotnet
# The lab cannot reach NuGet, so the only package source is a folder.
COPY --from=nuget . /opt/nuget
RUN dotnet nuget remove source nuget.org && dotnet nuget add source /opt/nuget
ENV NUGET_CERT_REVOCATION_MODE=offline DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
ENV DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1

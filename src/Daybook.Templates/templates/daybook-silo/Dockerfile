FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /src
COPY . .
# The application and the runtime are precompiled together. That takes minutes, and a silo then starts with a third less CPU.
RUN ["dotnet", "publish", "App.1/App.1.csproj", "--configuration", "Release", "--self-contained", "--output", "/app"]

FROM mcr.microsoft.com/dotnet/runtime-deps:10.0
WORKDIR /app
COPY --from=build /app .
# The image has no Kerberos library, and Npgsql prints an error when it looks for one.
ENV PGGSSENCMODE=Disable
USER $APP_UID
EXPOSE 8080 11111
ENTRYPOINT ["./App.1"]

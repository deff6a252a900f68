FROM mcr.microsoft.com/dotnet/sdk:10.0 AS build
WORKDIR /src
COPY . .
RUN ["dotnet", "publish", "App.1/App.1.csproj", "--configuration", "Release", "--output", "/app"]

FROM mcr.microsoft.com/dotnet/aspnet:10.0
WORKDIR /app
COPY --from=build /app .
# A container's disk does not last. Set ConnectionStrings__Daybook, or set this to a folder on a volume.
ENV Daybook__Folder=
# The image has no Kerberos library, and Npgsql prints an error when it looks for one.
ENV PGGSSENCMODE=Disable
USER $APP_UID
EXPOSE 8080
ENTRYPOINT ["dotnet", "App.1.dll"]

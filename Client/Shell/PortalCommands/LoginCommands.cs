using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using Stored = ClusterPortal.Client.Shell.Portal.Login;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class LoginCommands
{
    public static Command Login()
    {
        var url = new Argument<string>("url") { Description = "The portal's address: https://HOST:PORT, or unix:/PATH." };
        var tokenFile = new Option<string>("--token-file")
        {
            Description = "Read the API token from this file; - is standard input. Default: ask for it, or read piped input.",
            HelpName = "file",
        };
        var ca = new Option<string>("--ca-file") { Description = "Trust this CA (PEM) instead of the system's.", HelpName = "file" };
        var pin = new Option<string>("--fingerprint")
        {
            Description = "Trust only the portal with this public key, as printed when it was installed.",
            HelpName = "pin",
        };
        var command = new Command("login", "Check an API token and store it for later commands.") { url, tokenFile, ca, pin };
        return Session.Run(command, async session =>
        {
            var (args, address) = (session.Args, session.Args.GetRequiredValue(url).TrimEnd('/'));
            var (caFile, fingerprint) = args.GetValue(ca) is null && args.GetValue(pin) is null
                ? (Stored.Variable("CLUSTERPORTAL_CA_FILE"), Stored.Variable("CLUSTERPORTAL_FINGERPRINT"))
                : (args.GetValue(ca), args.GetValue(pin));
            if (caFile is not null && fingerprint is not null)
                throw new CliException(ExitCode.Usage, "Give either --ca-file or --fingerprint, not both.");
            var login = new Login(address, Token(args.GetValue(tokenFile)),
                caFile is null or "" ? caFile : Path.GetFullPath(caFile), fingerprint);
            using var portal = new PortalClient(login, session.Cancel);
            var me = await portal.GetAsync("me");
            login.Save();
            if (Uri.TryCreate(address, UriKind.Absolute, out var plain) && plain is { Scheme: "http", IsLoopback: false })
                Terminal.Note("Warning: over http:// the token is sent unencrypted. Use the portal's https:// address.");
            session.Printer.Print(me, () =>
                [$"Logged in to {address} as {me["name"]} ({me["role"]}). The token is in {Stored.FilePath}."]);
        });
    }

    public static Command Logout() => Session.Run(new Command("logout", "Delete the stored token without revoking it."), session =>
    {
        if (File.Exists(Stored.FilePath))
            File.Delete(Stored.FilePath);
        session.Printer.Print(new JsonObject { ["result"] = "logged-out" }, () => ["Logged out."]);
        return Task.CompletedTask;
    });

    private static string Token(string? file) => file is not null ? Stored.ReadToken(file)
        : Stored.TokenFromEnvironment() ?? (Console.IsInputRedirected ? Stored.ReadToken(LocalFiles.StandardInput) : Prompt());

    private static string Prompt()
    {
        // Turns the echo off before the prompt appears, and lets Ctrl-C end the read.
        Console.TreatControlCAsInput = true;
        _ = Console.KeyAvailable;
        Console.Error.Write("API token (from the dashboard, under Administration): ");
        var typed = new StringBuilder();
        for (ConsoleKeyInfo key; (key = Console.ReadKey(intercept: true)).Key != ConsoleKey.Enter;)
        {
            if (key.KeyChar is '\x03' or '\x04')
                throw new CliException(ExitCode.Interrupted, "Login cancelled.");
            if (key.Key != ConsoleKey.Backspace)
                typed.Append(key.KeyChar);
            else if (typed.Length > 0)
                typed.Length--;
        }

        Console.TreatControlCAsInput = false;
        Console.Error.WriteLine();
        return Stored.CheckToken(typed.ToString(), "Your input");
    }
}

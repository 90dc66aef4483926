using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>Reads authkeys (heartbeat: three methods; crc has no key). The keys themselves are never taken over.</summary>
internal sealed class AuthkeysReader
{
    private readonly Dictionary<int, (string Method, SourceLine Line)> _keys = [];
    private (int Number, SourceLine Line, int Column)? _auth;

    /// <summary>The method of the key that was sent with; null when the file does not say.</summary>
    public static string? Read(SourceFile source)
    {
        var reader = new AuthkeysReader();
        foreach (var line in source.Lines)
        {
            // A secret may look like a remark.
            var tokens = Token.Split(line.Clean);
            if (tokens.Count < 3 || tokens[1].Text.ToLowerInvariant() is not ("md5" or "sha1"))
                tokens = Token.Split(Remarks.Cut(line));
            if (tokens.Count > 0 && tokens[0].Text.Equals("auth", StringComparison.OrdinalIgnoreCase))
                reader.Auth(line, tokens);
            else if (tokens.Count > 0)
                reader.Key(line, tokens);
        }
        reader.Finish(source);
        return reader._auth is { } auth && reader._keys.TryGetValue(auth.Number, out var key) ? key.Method : null;
    }

    private void Auth(SourceLine line, List<Token> tokens)
    {
        if (tokens.Count < 2 || Number(tokens[1].Text) is not { } number)
            line.Error(tokens[^1].Column, $"auth needs the number of a key: auth 1.");
        else if (_auth is { } before)
            line.Warning(1, $"auth is already set on line {before.Line.Number}.");
        else
            _auth = (number, line, tokens[1].Column);
    }

    private void Key(SourceLine line, List<Token> tokens)
    {
        // Whatever the line is, what comes after its method may be a secret.
        foreach (var secret in tokens.Skip(2))
            line.Secret(secret.Column, secret.Text.Length);
        if (Number(tokens[0].Text) is not { } number)
        {
            foreach (var secret in tokens.Take(2))
                line.Secret(secret.Column, secret.Text.Length);
            line.Error(tokens[0].Column, $"A line of authkeys is auth N, or: number (1 to 15), method (crc, md5, sha1), secret.");
            return;
        }
        var method = tokens.Count > 1 ? tokens[1].Text.ToLowerInvariant() : "";
        if (method is not ("crc" or "md5" or "sha1"))
        {
            if (tokens.Count > 1)
                line.Secret(tokens[1].Column, tokens[1].Text.Length);
            line.Error(tokens.Count > 1 ? tokens[1].Column : tokens[0].Column, $"The method of a key is crc, md5 or sha1.");
        }
        else if (method != "crc" && tokens.Count < 3)
            line.Error(tokens[1].Column, $"{method} needs a secret.");
        else if (!_keys.TryAdd(number, (method, line)))
            line.Error(tokens[0].Column, $"Key {number} is already defined on line {_keys[number].Line.Number}.");
        else
            line.Translated(Meaning(number, method, tokens.Count > 2 ? tokens[2].Text.Length : 0));
    }

    private static Sentence Meaning(int number, string method, int length) => method switch
    {
        "crc" =>
            $"Key {number} is crc, which authenticates nothing: any host could have impersonated a node. "
            + $"A new 256-bit HMAC-SHA-256 key is generated.",
        _ when length < 16 =>
            $"Key {number} is {method} with a short secret of {length} characters. It is not imported: "
            + $"a new 256-bit HMAC-SHA-256 key is generated.",
        _ => $"Key {number} is {method}. It is not imported: a new 256-bit HMAC-SHA-256 key is generated.",
    };

    private void Finish(SourceFile source)
    {
        if (_auth is { } auth && _keys.TryGetValue(auth.Number, out var key))
            auth.Line.Translated($"heartbeat signed with key {auth.Number} ({key.Method}); the new key replaces it.");
        else if (_auth is { } lost)
            lost.Line.Error(lost.Column, $"There is no key {lost.Number} in this file.");
        else if (!source.Lines.Any(l => l.HasError))
            source.Lines[0].Error(1, $"authkeys has no line auth N; heartbeat would refuse to start.");
        if (TooOpen(source.Mode))
            source.Lines[0].Error(1, $"Bad permissions on keyfile: {source.Mode}, 600 recommended. heartbeat refuses to start with them, and others may have read the keys: chmod 600 {FormatKinds.LastPart(source.Name)}.");
    }

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number is >= 1 and <= 15 ? number : null;

    private static bool TooOpen(string? mode)
    {
        if (string.IsNullOrEmpty(mode) || mode.Length > 7 || mode.Any(c => c is < '0' or > '7'))
            return false;
        return (Convert.ToInt32(mode, 8) & 0b000_111_111) != 0;
    }
}

using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>The client's side of SCRAM-SHA-256 (RFC 5802, RFC 7677), without channel binding.</summary>
internal sealed class ScramExchange(string password)
{
    public const string Mechanism = "SCRAM-SHA-256";

    /// <summary>Servers ask for 4,096 or a little more; this bounds what a hostile one can make us compute.</summary>
    private const int MostIterations = 200_000;

    private readonly string _nonce = Convert.ToBase64String(RandomNumberGenerator.GetBytes(18));
    private byte[] _serverSignature = [];

    /// <value>PostgreSQL takes the user's name from elsewhere.</value>
    public string First => "n,," + FirstBare;

    private string FirstBare => "n=,r=" + _nonce;

    /// <summary>Once: each answer costs as much as the server likes.</summary>
    public string Answer(string challenge)
    {
        var (nonce, salt, iterations) = (Field(challenge, 'r'), Convert.FromBase64String(Field(challenge, 's')), int.Parse(Field(challenge, 'i'), NumberStyles.None, CultureInfo.InvariantCulture));
        if (_serverSignature.Length > 0 || !nonce.StartsWith(_nonce, StringComparison.Ordinal) || iterations is < 1 or > MostIterations)
            throw new CheckFailedException($"an invalid authentication challenge");
        var salted = Rfc2898DeriveBytes.Pbkdf2(password, salt, iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
        var final = "c=biws,r=" + nonce;
        var signed = Encoding.UTF8.GetBytes($"{FirstBare},{challenge},{final}");
        var clientKey = HMACSHA256.HashData(salted, "Client Key"u8);
        var signature = HMACSHA256.HashData(SHA256.HashData(clientKey), signed);
        _serverSignature = HMACSHA256.HashData(HMACSHA256.HashData(salted, "Server Key"u8), signed);
        return $"{final},p={Convert.ToBase64String([.. clientKey.Zip(signature, (key, mask) => (byte)(key ^ mask))])}";
    }

    /// <summary>The server knows the password too.</summary>
    public bool Verify(string final) => CryptographicOperations.FixedTimeEquals(_serverSignature, Convert.FromBase64String(Field(final, 'v')));

    private static string Field(string message, char name) =>
        message.Split(',').FirstOrDefault(f => f.Length > 1 && f[0] == name && f[1] == '=')?[2..] ?? throw new CheckFailedException($"a challenge without {name}");
}

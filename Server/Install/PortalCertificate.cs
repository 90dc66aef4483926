using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace ClusterPortal.Server.Install;

/// <summary>The certificate of the portal's https URLs: the user's own or a generated one. Either is renewed without a restart.</summary>
public sealed partial class PortalCertificate
{
    private const string Own = "Kestrel:Certificates:Default";

    /// <summary>Between attempts, while the files are unusable and unchanged.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly string? _file;
    private readonly string? _keyFile;
    private readonly string? _password;
    private readonly string? _publicHost;
    private readonly bool _generated;
    private SslStreamCertificateContext? _current;
    private (DateTime, DateTime) _loaded;
    private ((DateTime, DateTime) Files, DateTimeOffset At) _failed;

    public PortalCertificate(IConfiguration configuration, TimeProvider time, ILogger<PortalCertificate> log)
    {
        _time = time;
        _log = log;
        _publicHost = Uri.TryCreate(configuration["PublicUrl"], UriKind.Absolute, out var url) ? url.IdnHost : null;
        // Endpoints with certificates of their own, and certificates from a store, are left to Kestrel.
        if (configuration["urls"]?.Contains("https://", StringComparison.OrdinalIgnoreCase) != true
            || configuration.GetSection("Kestrel:Endpoints").Exists() || configuration[Own + ":Subject"] is { Length: > 0 })
            return;
        if (configuration[Own + ":Path"] is { Length: > 0 } file)
        {
            _file = Path.Combine(AppContext.BaseDirectory, file);
            _keyFile = configuration[Own + ":KeyPath"] is { Length: > 0 } key ? Path.Combine(AppContext.BaseDirectory, key) : null;
            _password = configuration[Own + ":Password"];
        }
        else if (configuration["DataDirectory"] is { Length: > 0 } directory)
        {
            (_file, _generated) = (Path.GetFullPath(Path.Combine(directory, "tls.pem")), true);
        }
    }

    /// <value>Null: the portal has no https URL, or Kestrel chooses the certificate.</value>
    /// <exception cref="InvalidOperationException">The certificate cannot be used, and there is no earlier one.</exception>
    public string? Fingerprint => _file is null ? null : PortalFingerprint.Of(Current().TargetCertificate);

    public bool Exists => File.Exists(_file);

    /// <summary>When the certificate expires, if that is near; otherwise null.</summary>
    public DateTimeOffset? NearEnd()
    {
        if (_file is null)
            return null;
        var life = CertificateLife.Of(Current().TargetCertificate);
        return life.IsEnding(_time.GetUtcNow()) ? life.Ends : null;
    }

    public void Configure(HttpsConnectionAdapterOptions https)
    {
        if (_file is null)
            return;
        https.ServerCertificateSelector = (_, _) => Current().TargetCertificate;
        https.OnAuthenticate = (_, tls) =>
        {
            tls.ServerCertificateSelectionCallback = null; // a selector cannot supply the intermediate certificates
            tls.ServerCertificateContext = Current();
        };
    }

    public SslStreamCertificateContext Current()
    {
        lock (_lock)
        {
            var (now, files) = (_time.GetUtcNow(), Written());
            if (_current is not null && ((files == _loaded && !IsDue(_current, now))
                || (files == _failed.Files && (now - _failed.At).Duration() < RetryPause)))
                return _current;
            try
            {
                if (_generated && (!Exists || IsOutdated(Load(), now)))
                    GeneratedCertificate.Write(_file!, _publicHost, now);
                files = Written();
                (_current, _loaded) = (Load(), files);
                var fingerprint = PortalFingerprint.Of(_current.TargetCertificate);
                LogLoaded(_log, _file!, _current.TargetCertificate.NotAfter, fingerprint);
                if (_generated)
                    WriteAuthority(_current.TargetCertificate);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
            {
                var problem = $"The certificate {_file} cannot be used: {e.Message.TrimEnd('.')}. " + (_generated
                    ? "Check that the portal's user can write there. If the file is damaged, delete it; agents follow the new one."
                    : $"Check that the portal's user can read {Own}:Path and KeyPath, and that certificate and key belong together.");
                if (_current is null)
                    throw new InvalidOperationException(problem, e);
                _failed = (files, now);
                LogKept(_log, problem);
            }

            return _current;
        }
    }

    private void WriteAuthority(X509Certificate2 certificate)
    {
        var file = Path.Combine(Path.GetDirectoryName(_file)!, "tls-ca.pem");
        try
        {
            if (Written(file) <= Written(_file!))
                GeneratedCertificate.WriteAuthority(file, certificate);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNoAuthority(_log, file, e.Message);
        }
    }

    /// <summary>The package starts the portal before anyone can set its URL, and a restore brings another machine's certificate.</summary>
    private bool IsOutdated(SslStreamCertificateContext stored, DateTimeOffset now) =>
        IsDue(stored, now) || (_publicHost is not null && GeneratedCertificate.LacksName(stored.TargetCertificate, _publicHost));

    private bool IsDue(SslStreamCertificateContext loaded, DateTimeOffset now) =>
        _generated && GeneratedCertificate.IsDue(loaded.TargetCertificate, now);

    private (DateTime, DateTime) Written() => (Written(_file!), Written(_keyFile ?? _file!));

    // ACME clients renew by pointing a symbolic link at a new file.
    private static DateTime Written(string file)
    {
        try
        {
            return File.GetLastWriteTimeUtc(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    private SslStreamCertificateContext Load()
    {
        X509Certificate2Collection chain = [];
        X509Certificate2 leaf;
        var text = File.ReadAllText(_file!);
        if (_keyFile is not null && !text.Contains("-----BEGIN", StringComparison.Ordinal))
        {
            using var der = X509CertificateLoader.LoadCertificateFromFile(_file!);
            text = der.ExportCertificatePem();
        }

        if (text.Contains("-----BEGIN", StringComparison.Ordinal))
        {
            var key = _keyFile is null ? text : File.ReadAllText(_keyFile);
            leaf = key.Contains("ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
                ? X509Certificate2.CreateFromEncryptedPem(text, key, _password) : X509Certificate2.CreateFromPem(text, key);
            chain.ImportFromPem(text);
        }
        else
        {
            chain = X509CertificateLoader.LoadPkcs12CollectionFromFile(_file!, _password);
            leaf = chain.FirstOrDefault(c => c.HasPrivateKey) ?? throw new CryptographicException("It holds no private key");
        }

        return SslStreamCertificateContext.Create(leaf, chain, offline: true);
    }

    [LoggerMessage(LogLevel.Information, "HTTPS uses {File}, valid until {Until:yyyy-MM-dd}, fingerprint {Fingerprint}")]
    private static partial void LogLoaded(ILogger log, string file, DateTime until, string fingerprint);

    [LoggerMessage(LogLevel.Warning, "{File} cannot be written: {Reason}")]
    private static partial void LogNoAuthority(ILogger log, string file, string reason);

    [LoggerMessage(LogLevel.Warning, "{Problem} The previous certificate stays in use.")]
    private static partial void LogKept(ILogger log, string problem);
}

namespace ClusterPortal.Machines.Tests;

/// <summary>The repositories of <c>./portal package --sign</c>, from the packages in out/packages and a new key.</summary>
internal sealed class SignedRepository : IDisposable
{
    private const string Signer = "packages@clusterportal.example";

    private readonly TemporaryFolder _folder = new();

    public SignedRepository()
    {
        WithKeys("gpg", "--batch", "--passphrase", "", "--quick-generate-key", Signer, "rsa3072", "sign");
        Write(Signer);
    }

    public string Path => _folder["repository"];

    public string Key => Path + "/clusterportal.asc";

    public void Write(string key) =>
        WithKeys($"{PortalScript.Repository}/build/packaging/repository", key, $"{PortalScript.Repository}/out/packages", Path);

    public void Dispose()
    {
        WithKeys("gpgconf", "--kill", "gpg-agent");
        _folder.Dispose();
    }

    private void WithKeys(params string[] command) => Tool.Run("env", [$"GNUPGHOME={_folder.Path}", .. command]);
}

using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography;

namespace ClusterPortal.Agent.Host.Checks.Protocols;

/// <summary>Has .NET read the system's CA certificates again only when their files have changed.</summary>
/// <remarks>
/// .NET reads them every five minutes, once for each handshake that is waiting then. A copy holds nearly a megabyte of OpenSSL's memory
/// until a full garbage collection, which an agent rarely has. No setting changes this, so this class resets the cache's private clock.
/// With a runtime that lacks these members it does nothing, and SystemTrustTests fails.
/// </remarks>
internal static class SystemTrust
{
    private const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Static;

    private const string Cache =
        "System.Security.Cryptography.X509Certificates.OpenSslCachedSystemStoreProvider, System.Security.Cryptography";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    // Constant names, so that the trimmer keeps the members. The clock is also the cache's lock.
    private static readonly Stopwatch? Age = Type.GetType(Cache)?.GetField("s_recheckStopwatch", Private)?.GetValue(null) as Stopwatch;
    private static readonly FieldInfo? Bundle = Type.GetType(Cache)?.GetField("s_rootStoreFile", Private);
    private static readonly FieldInfo? Folders = Type.GetType(Cache)?.GetField("s_rootStoreDirectories", Private);
    private static readonly FieldInfo? Cached = Type.GetType(Cache)?.GetField("s_nativeCollections", Private);
    private static readonly MethodInfo? Load = Type.GetType(Cache)?.GetMethod("LoadMachineStores", Private, Type.EmptyTypes);

    private static string? _files;
    private static object? _loaded;

    /// <summary>Call it before each handshake.</summary>
    public static void Refresh()
    {
        if (Age is null || Bundle is null || Folders is null || Cached is null || Load is null)
            return;
        lock (Age)
        {
            if (_files is not null && Age.Elapsed < Interval)
                return;
            try
            {
                var files = DescribeFiles();
                // If .NET has loaded by itself since, it may have seen other files.
                if (files is not null && files == _files && ReferenceEquals(_loaded, Cached.GetValue(null)))
                    Age.Restart();
                else
                    Load.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, parameters: null, culture: null);
                _files = files ?? DescribeFiles();
                _loaded = Cached.GetValue(null);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The cache expires by itself.
            }
        }
    }

    /// <summary>Null before the first load, which finds the paths.</summary>
    private static string? DescribeFiles() => Folders!.GetValue(null) is string[] folders
        ? string.Join('\n', folders.Where(Directory.Exists).SelectMany(Directory.GetFiles).Append(Bundle!.GetValue(null) as string)
            .OfType<string>().Select(Describe))
        : null;

    // By content, because a file can change and keep its size and time.
    private static string Describe(string path)
    {
        try
        {
            // A pipe or a device has no size, and reading it might never end.
            if ((File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)) is FileInfo { Exists: true, Length: 0 })
                return "";
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
            return Convert.ToBase64String(SHA256.HashData(file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return "";
        }
    }
}

namespace ClusterPortal.Agent.Linux.Connect;

/// <summary>A request that <see cref="ConnectPoll{T}"/> sends once it is connected, and the reader of its response.</summary>
public interface IExchange
{
    ReadOnlySpan<byte> Request { get; }

    /// <summary>True closes the connection.</summary>
    /// <param name="bytes">Empty: the server has closed it.</param>
    bool Receive(ReadOnlySpan<byte> bytes);
}

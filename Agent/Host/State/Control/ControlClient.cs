using System.Buffers;
using System.Net.Sockets;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>Asks the agent that runs on this state directory.</summary>
public static class ControlClient
{
    /// <summary>A step of a cut-over, answered as the portal's command would be; null: no agent answers.</summary>
    public static CommandResult? CutOver(string stateDirectory, AgentCommand command)
    {
        try
        {
            var answer = Ask(stateDirectory, new ControlRequest(CutOverStep.Verb) { Step = command.Step, Peers = command.Peers });
            return JsonSerializer.Deserialize(answer.Text ?? "null", ContractJson.Default.CommandResult);
        }
        catch (AgentException e)
        {
            return e.ExitCode == ExitCodes.NotRunning ? null : new CommandResult(Ok: false, e.Message);
        }
    }

    /// <exception cref="AgentException">No agent answers, or it refused.</exception>
    public static ControlResponse Ask(string stateDirectory, ControlRequest request)
    {
        var path = Path.Combine(Path.GetFullPath(stateDirectory), "control.sock");
        try
        {
            // Before connecting: the agent serves one connection at a time, and drops a client that is silent for 5 s.
            var question = NestedJson.Line(request, ControlJson.Default.ControlRequest);
            using var socket = ControlPaths.Connect(path);
            socket.Send(question);
            using var stream = new NetworkStream(socket);
            var response = JsonSerializer.Deserialize(ReadLine(stream), ControlJson.Default.ControlResponse)
                ?? throw new IOException("its response was empty");
            return response.Ok ? response : throw new AgentException(response.Error ?? "The agent refused.");
        }
        catch (Exception e) when (e is SocketException or IOException && ControlPaths.IsForbidden(stateDirectory))
        {
            throw new AgentException($"You have no permission to use {path}. Run this as root.", ExitCodes.NotRunning);
        }
        catch (IOException) when (!File.Exists(Path.Combine(stateDirectory, "identity.json")))
        {
            throw new AgentException($"This machine is in no cluster: {stateDirectory} holds none. Start with \"clusterportal init\" or "
                + "\"join\", or use a portal with \"clusterportal login URL\".", ExitCodes.NotRunning);
        }
        catch (Exception e) when (e is SocketException or IOException or JsonException or ArgumentException)
        {
            throw new AgentException($"No agent answers at {path} ({e.Message}). See: systemctl status clusterportal-agent",
                ExitCodes.NotRunning);
        }
    }

    /// <summary>As bytes, because the answer about a large cluster has megabytes. Nothing follows it on the connection.</summary>
    private static ReadOnlySpan<byte> ReadLine(NetworkStream stream)
    {
        var line = new ArrayBufferWriter<byte>();
        while (line.WrittenSpan is not [.., (byte)'\n'] && stream.Read(line.GetSpan(4096)) is > 0 and var length)
            line.Advance(length);
        return line.WrittenCount > 0 ? line.WrittenSpan : throw new IOException("it closed the connection");
    }
}

using System.CommandLine;
using ClusterPortal.Client.Shell.Output;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A command that asks for data, and prints it.</summary>
internal sealed record ReadingVerb(Command Command, Func<ParseResult, IClusterReader, Printer, Task> RunAsync);

using System.CommandLine;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>Faults, predicted (preview) or real (drill).</summary>
internal static class WhatIfCommands
{
    public static Command Drill()
    {
        var preset = new Argument<string?>("preset") { Description = "A drill from \"get drills\".", Arity = ArgumentArity.ZeroOrOne };
        var seconds = Flags.Number("--seconds", "seconds", 300, "How long each step lasts. Default: the preset's time, or 15.");
        var command = new Command(OperationKind.Drill, "Drop real heartbeats for a limited time, and compare the outcome with the prediction.")
        {
            preset, PreviewVerb.CutOption, PreviewVerb.OneWayOption, seconds, Session.ReasonOption, Flags.NoWait, Flags.Timeout,
        };
        return Session.Run(command, async session =>
        {
            var (name, cuts) = (session.Args.GetValue(preset), PreviewVerb.Cuts(session.Args));
            if (name is null == (cuts.Count == 0))
                throw new CliException(ExitCode.Usage, "Name either a preset from \"clusterportal get drills\" or links with --cut.");
            var cluster = await session.ClusterAsync();
            var plan = name is null ? new DrillPlan("custom", [new DrillStep("cut", cuts, 15)])
                : (await session.Portal.GetAsync(cluster + "/drills")).AsArray().Select(CliJson.Read<DrillPlan>)
                    .FirstOrDefault(d => d.Name == name)
                    ?? throw new CliException(ExitCode.NotFound,
                        $"There is no drill \"{name}\". \"clusterportal get drills\" lists them.");
            plan = plan with
            {
                Steps = [.. plan.Steps.Select(step => step with { Seconds = session.Args.GetValue(seconds) ?? step.Seconds })],
                Why = session.Args.GetValue(Session.ReasonOption) ?? "",
            };
            await Operations.FollowAsync(session, cluster,
                await session.Portal.PostAsync(cluster + "/actions/drill", CliJson.Write(plan)));
        });
    }

    public static Command Preview() => Session.Run(PreviewVerb.Build(), async session =>
    {
        var question = CliJson.Write(PreviewVerb.Question(session.Args));
        var json = await session.Portal.PostAsync(await session.ClusterAsync() + "/preview", question);
        session.Printer.Print(json, () => PreviewVerb.Lines(CliJson.Read<WhatIfAnswer>(json)));
    });
}

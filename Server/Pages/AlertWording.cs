using System.Globalization;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Install;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Server.Pages;

/// <summary>Alerts use the dashboard's words, so that a mail and the events page say the same.</summary>
public sealed class AlertWording(IStringLocalizer<Strings> words, PublicAddress address) : IAlertWording
{
    public IAlertWording Chinese => new AlertWording(words, address) { Language = CultureInfo.GetCultureInfo("zh-Hans") };

    private CultureInfo Language { get; init; } = CultureInfo.InvariantCulture;

    public string Describe(ClusterEvent happened) => InLanguage(() => words.Event(happened));

    public string Cause(FailoverStory story) => InLanguage(() => words.Word("Cause", story.Cause));

    public string Translate(string message) => InLanguage(() => Phrasebook.Tell(message));

    public string Link(string cluster) => $"{address.LinkUrl()}/clusters/{Uri.EscapeDataString(cluster)}";

    private string InLanguage(Func<string> say)
    {
        var culture = CultureInfo.CurrentUICulture;
        CultureInfo.CurrentUICulture = Language;
        try
        {
            return say();
        }
        finally
        {
            CultureInfo.CurrentUICulture = culture;
        }
    }
}

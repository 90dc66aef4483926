using ClusterPortal.Client.Text;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Live;

/// <summary>A text in a model that readers of both languages share.</summary>
public sealed record Phrase(string Key, params (string Name, object? Value)[] Values)
{
    private bool IsName { get; init; }

    /// <summary>The same in every language.</summary>
    public static Phrase Name(string name) => new(name) { IsName = true };

    public string In(IStringLocalizer language) => IsName ? Key : language.Say(Key, Values);
}

using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>What a reader gets from the import: the files, names and addresses, and the user's answers.</summary>
internal sealed class ImportContext(ImportRequest request, IReadOnlyList<SourceFile> files)
{
    private readonly OrderedDictionary<string, ImportQuestion> _questions = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ValidationProblem> _wrongAnswers = new(StringComparer.Ordinal);
    private readonly Includes _includes = new(files);

    public ImportRequest Request { get; } = request;

    /// <value>Set if the files come from these nodes of a cluster, each below a directory with its node's name.</value>
    public IReadOnlyList<string>? KnownNodes { get; init; }

    public Func<string, string?> HostAddress { get; set; } = _ => null;

    public Func<string, string?> HostName { get; set; } = _ => null;

    /// <value>The names, in lower case, by which other files may refer to the ldirectord files that are here.</value>
    public IReadOnlySet<string> LdirectordConfigs { get; set; } = new HashSet<string>(StringComparer.Ordinal);

    /// <value>The pcs, crm and ipvsadm commands that were skipped until a variable is answered.</value>
    public HashSet<SourceLine> Postponed { get; } = [];

    public IReadOnlyList<ImportQuestion> Questions => [.. _questions.Values];

    /// <summary>The top-level files of a format; included files and copies are not among them.</summary>
    public IReadOnlyList<SourceFile> Each(FormatKind kind) =>
        [.. files.Where(f => f.Kind == kind && f is { IsRefused: false, IsIncluded: false })];

    public SourceFile? One(FormatKind kind) => Each(kind) is [var first, ..] ? first : null;

    /// <inheritdoc cref="Includes.Take"/>
    public IReadOnlyList<SourceFile> Include(IReadOnlyList<SourceFile> chain, SourceLine line,
        int column, string pattern, bool required = false) =>
        _includes.Take(chain, line, column, pattern, required);

    /// <summary>The address of a name, from the answers or from hosts.</summary>
    public string? AddressOf(string name) => Addresses.Parse(Given("address." + name) ?? "")?.ToString() ?? HostAddress(name);

    public string? NameOf(string address) => HostName(address) ?? Request.Answers
        .Where(a => a.Key.StartsWith("address.", StringComparison.Ordinal) && a.Value?.Trim() == address)
        .Select(a => a.Key["address.".Length..]).Order(StringComparer.Ordinal).FirstOrDefault();

    /// <summary>
    /// The address of a host name in a file, which the predecessor looked up at run time; asks when hosts does not have it.
    /// </summary>
    public string? Resolve(string name) => Given("address." + name) is null && HostAddress(name) is { } known ? known
        : Uri.CheckHostName(name) is not UriHostNameType.Dns || !name.Any(char.IsAsciiLetter) ? null
        : AskAddress(name, required: true);

    public string? AskAddress(string node, bool required) =>
        Ask("address." + node, ImportQuestionKind.Address, $"What is the IP address of {node}?", required);

    /// <summary>Puts a question into the report, and returns its answer if the request has a valid one.</summary>
    /// <param name="required">Without an answer the cluster cannot work, so the import is refused.</param>
    /// <param name="suggested">What the import uses without an answer.</param>
    public string? Ask(string key, ImportQuestionKind kind, Sentence question, bool required, string? suggested = null,
        IReadOnlyList<string>? choices = null)
    {
        var answer = kind is ImportQuestionKind.Secret ? Request.Answers.GetValueOrDefault(key) : Given(key);
        if (string.IsNullOrEmpty(answer))
            answer = null;
        else if (kind is ImportQuestionKind.Address)
            answer = Addresses.Parse(answer)?.ToString()
                ?? Wrong(key, Addresses.IsAmbiguous(answer) ? Addresses.Readings(answer) : $"The answer to {key} must be an IP address.");
        else if (choices is not null && !choices.Contains(answer, StringComparer.Ordinal))
            answer = Wrong(key, $"The answer to {key} must be one of: {string.Join(", ", choices)}.");
        _questions[key] = new ImportQuestion(key, kind, question.ToString())
        {
            Said = question,
            Required = required || _questions.GetValueOrDefault(key)?.Required is true,
            Answered = answer is not null,
            Suggested = suggested,
            Choices = choices ?? [],
        };
        return answer;
    }

    /// <summary>Answers that are missing, wrong, or that nothing asked for.</summary>
    public IEnumerable<ValidationProblem> AnswerProblems() =>
    [
        .. _wrongAnswers.Values,
        .. _questions.Values.Where(q => q is { Required: true, Answered: false } && !_wrongAnswers.ContainsKey(q.Key)).Select(q =>
            ValidationProblem.Of("/answers/" + q.Key, "answer-needed", $"{q.Said} The files do not say. Give the answer {q.Key}.")),
        .. Request.Answers.Keys.Where(k => !_questions.ContainsKey(k) && !k.StartsWith("address.", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).Select(k => ValidationProblem.Of(
                "/answers/" + k, "answer-unused", $"These files need no answer to {k}, so the answer has no effect.", "warning")),
    ];

    /// <summary>An answer, without asking its question.</summary>
    public string? Given(string key) => Request.Answers.GetValueOrDefault(key)?.Trim() is { Length: > 0 } answer ? answer : null;

    private string? Wrong(string key, Sentence message)
    {
        _wrongAnswers.TryAdd(key, ValidationProblem.Of("/answers/" + key, "answer-invalid", message));
        return null;
    }
}

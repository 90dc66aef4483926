namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Rules in crm's syntax: <c>rule [$id=x] [$role=r] [score:] expression [and|or expression ...]</c>.</summary>
internal static class CrmRules
{
    public static void Read(CrmStatement statement, CibElement owner)
    {
        while (statement.Current.Is("rule"))
        {
            var rule = owner.Add(new CibElement("rule", statement.Next().Place));
            CrmSyntax.IdSpec(statement, rule);
            if (statement.Current.Key is "$role" or "role")
                rule.Set("role", statement.Next().Value);
            if (rule.Peek("id-ref") is not null)
                continue;
            var score = statement.Label() ?? "INFINITY";
            rule.Set(CibValues.Score(score) is null ? "score-attribute" : "score", score);
            if (statement.Current.Key.Length == 0)
                rule.Add(Expression(statement));
            while (statement.Current.Is("and", "or"))
            {
                var operation = statement.Current.Text.ToLowerInvariant();
                if ((rule.Peek("boolean-op") ?? operation) != operation)
                    statement.Fail($"One rule cannot mix \"and\" with \"or\".");
                statement.Next();
                rule.Set("boolean-op", operation).Add(Expression(statement));
            }
        }
    }

    private static CibElement Expression(CrmStatement statement)
    {
        var first = statement.Name();
        if (first.Is("date"))
            return Date(statement, first.Place);
        var expression = new CibElement("expression", first.Place);
        if (first.Is("defined", "not_defined"))
            return expression.Set("operation", first.Text.ToLowerInvariant()).Set("attribute", statement.Name().Text);
        var operation = statement.Current.Text.ToLowerInvariant().Split(':');
        if (operation[^1] is not ("eq" or "ne" or "lt" or "gt" or "lte" or "gte"))
            statement.Fail($"A comparison is missing here: eq, ne, lt, gt, lte or gte.");
        statement.Next();
        expression.Set("attribute", first.Text).Set("operation", operation[^1]).Set("type", operation.Length > 1 ? operation[0] : null);
        if (statement.AtEnd)
            statement.Fail($"A name is missing here.");
        var value = statement.Next().Text;
        return value.Split('{', '}') is [("param" or "meta" or "literal") and var source, var name, ""]
            ? expression.Set("value-source", source).Set("value", name)
            : expression.Set("value", value);
    }

    /// <summary>Dates are not imported, so their fields are only skipped.</summary>
    private static CibElement Date(CrmStatement statement, Place place)
    {
        if (statement.Name().Is("lt", "gt"))
            statement.Next();
        while (statement.Current.Key is "start" or "end" or "years" or "months" or "weeks" or "days" or "hours" or "minutes" or "seconds"
            or "monthdays" or "weekdays" or "yeardays" or "weekyears" or "moon")
            statement.Next();
        return new CibElement("date_expression", place);
    }
}

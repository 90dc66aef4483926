namespace ClusterPortal.Client.Model.Recipes;

/// <summary>A question of a recipe. Its label is the text <c>RecipeField_</c> plus the key.</summary>
/// <param name="Fills">A wildcard pattern of the places that get the answer: pointers with entries by name.</param>
/// <param name="Example">Shown while the field is empty.</param>
public sealed record RecipeField(string Key, string Fills, string Example = "")
{
    public static readonly RecipeField Vip = new("Vip", "*/resources/vip/*", "192.0.2.100/24");
    public static readonly RecipeField Interface = new("Interface", "*/resources/vip/interface") { Default = "eth0" };
    public static readonly RecipeField Export = new("Export", "*/device", "192.0.2.30:/html");
    public static readonly RecipeField DocumentRoot = new("DocumentRoot", "*/directory") { Default = "/var/www/html" };
    public static readonly RecipeField Unit = new("Unit", "*/unit") { Default = "apache2" };
    public static readonly RecipeField BmcUser = new("BmcUser", "*/username") { Section = RecipeSection.Machines };
    public static readonly RecipeField BmcPassword = new("BmcPassword", "*/password") { Secret = true, Section = RecipeSection.Machines };
    public static readonly RecipeField Link = new("Link", "/paths/*/interface") { Default = "eth1", Section = RecipeSection.Machines };

    public string Default { get; init; } = "";

    public RecipeSection Section { get; init; }

    /// <summary>The answers to choose from, each named by the text <c>RecipeChoice_</c> plus the answer. Empty for a text box.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    public bool Optional { get; init; }

    public bool Secret { get; init; }
}

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>Where on the page a question stands.</summary>
public enum RecipeSection
{
    Service,
    MoreOptions,
    Machines,
}

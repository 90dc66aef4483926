using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/virtual-mac.yaml.</summary>
public sealed class VirtualMacRecipe : Recipe
{
    private static readonly RecipeField Mac = new("Mac", "*/virtualMac*", VirtualMac.OfRouter(51));

    public override string Key => "VirtualMac";

    public override RecipeSketch Sketch => new("network", "server");

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        [RecipeField.Vip, RecipeField.Interface, Mac, TestedPort];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var mac = new VirtualMac { Address = answers.Get(Mac), Device = "vmac0" };
        var vip = Vip(answers) with { Interface = answers.Get(RecipeField.Interface), VirtualMac = mac };
        return cluster with { Groups = [Floating(vip, answers)] };
    }
}

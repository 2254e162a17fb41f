namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>What a page suggests in every field for one argument. Members that the manifest omits are empty.</summary>
/// <param name="Choices">A list that the console reads from the cluster, such as <c>pools</c>.</param>
/// <param name="ChoicesCommand">A command of the module whose first column holds the choices.</param>
public sealed record PageArgument(string Name, string Example, string Choices, string ChoicesCommand);

namespace MgrPlatform.Modules.Tests;

/// <summary>
/// Tests that no others run next to. They measure or change the whole process, or they lock or execute a file that a child of another test
/// could briefly inherit.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    public const string Name = "alone";
}

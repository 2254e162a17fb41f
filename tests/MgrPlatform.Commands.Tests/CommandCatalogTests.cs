namespace MgrPlatform.Commands.Tests;

public sealed class CommandCatalogTests
{
    private static readonly CommandCatalog[] All =
    [
        CommandCatalog.Monitor, CommandCatalog.MonitorTell, CommandCatalog.Manager, CommandCatalog.ManagerTell, CommandCatalog.ModuleHost,
        CommandCatalog.Socket,
    ];

    [Fact]
    public void Every_row_can_be_read_strictly() =>
        Assert.All(All, static catalog => Assert.All(catalog.Declarations, row => Assert.NotNull(catalog.Table.Find(row.Prefix))));

    [Fact]
    public void Every_write_command_requires_the_write_permission() => Assert.All(
        All.SelectMany(static catalog => catalog.Declarations).Where(static row => row.Traits.HasFlag(CommandTraits.Write)),
        static row => Assert.Contains('w', row.Permission));

    [Theory]
    [InlineData("config set")]
    [InlineData("config-key set")]
    [InlineData("config-key put")]
    public void Commands_that_may_carry_a_password_are_marked_secret(string prefix) =>
        Assert.True(CommandCatalog.Monitor[prefix].Traits.HasFlag(CommandTraits.Secret));
}

using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class CodeSourceTests
{
    [Fact]
    public void A_package_that_replaces_a_module_of_Ceph_has_no_note_until_a_hidden_directory_is_edited()
    {
        var ofCeph = new HiddenDirectory("/ceph", IsPartOfCeph: true, IsEdited: false);
        var other = new HiddenDirectory("/other", IsPartOfCeph: false, IsEdited: false);

        Assert.Empty(NoteFor(ofCeph, other));
        Assert.Contains("hides the directory /other", NoteFor(ofCeph, other with { IsEdited = true }), StringComparison.Ordinal);
        Assert.Contains("hides the directory /other", NoteFor(other, ofCeph), StringComparison.Ordinal);
    }

    private static string NoteFor(params HiddenDirectory[] hidden) =>
        new CodeSource(IsPackage: true, hidden).NoteFor(new Plugin("prometheus", "/package", Manifest: null, Problem: null, Stamp: 0));
}

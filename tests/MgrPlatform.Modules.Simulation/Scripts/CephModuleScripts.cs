using System.Text.Json.Nodes;
using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>A package that is a copy of one of Ceph's modules. <see cref="SimulatedModule"/> checks Ceph's life cycle.</summary>
internal static class CephModuleScripts
{
    private const string Volumes = "volumes";

    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a copy of one of Ceph's modules is installed, reloaded, upgraded, failed over and removed", CopyAsync),
    ];

    private static async Task CopyAsync(Script s)
    {
        var original = new Code(Volumes, Traits.PartOfCeph | Traits.WaitsForStorage);
        var (first, second) = (Copy(2), Copy(3));
        s.World.Operator.Publish(original);
        await ExpectNewRunAsync(original, () => s.World.Operator.Enable(Volumes));
        await ExpectNewRunAsync(first, () => s.Send(new Order.Upgrade(first) { IsFirst = true }));
        await ExpectNewRunAsync(first, () => Send("module reload"));
        await ExpectNewRunAsync(second, () => s.Send(new Order.Upgrade(second) { WatchSeconds = 1 }));
        await ExpectNewRunAsync(second, () => s.FailOver());
        await ExpectNewRunAsync(original, () => Send("module remove"));

        Code Copy(int version) => s.World.Operator.Register(new Code(Volumes, original.Traits | Traits.Package, version));

        void Send(string prefix) => s.Call(new JsonObject { ["prefix"] = prefix, ["module"] = Volumes });

        async Task ExpectNewRunAsync(Code code, Action change)
        {
            var before = s.Serving;
            change();
            await s.UntilAsync(() => s.Serving is { } run && run != before && run.Code == code, $"a new run of version {code.Version}");
            await s.ReplyAsync(s.Call($"{Volumes} add"), errno: 0);
            await s.WaitAsync(20);
        }
    }
}

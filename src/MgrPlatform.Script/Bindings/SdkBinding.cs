using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;

namespace MgrPlatform.Script.Bindings;

/// <summary>What the replacements of the SDK's <c>flow.js</c> and <c>freeze.js</c> need.</summary>
internal static class SdkBinding
{
    public static void AddTo(NativeModule native)
    {
        var flow = native.Run.Flow;
        native.Function("currentFlow", _ => flow.Current);
        native.Action("setFlow", args => flow.Current = args.At(0));

        var freeze = native.Run.Engine.GetValue("Object").Get("freeze");
        native.Action("freezeDeeply", args => FreezeDeeply(args.At(0), freeze));
    }

    private static void FreezeDeeply(JsValue value, JsValue freeze)
    {
        if (value is not ObjectInstance container)
        {
            return;
        }

        var members = container as IEnumerable<JsValue> ?? container.GetOwnPropertyKeys(Types.String).Select(key => container.Get(key));
        foreach (var member in members)
        {
            FreezeDeeply(member, freeze);
        }

        freeze.Call(container);
    }
}

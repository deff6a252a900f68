using System.Reflection;
using System.Reflection.Emit;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Instrumented;

/// <summary>The probes here have the instructions that the real tools write.</summary>
public sealed class CoverageProbeTests
{
    private const string Coverlet = "Coverlet.Core.Instrumentation.Tracker.App_1";
    private const string Microsoft = "Microsoft.CodeCoverage.Instrumentation.Static.Tracker.StaticManagedTrackerTemplate_";

    [Theory]
    [InlineData(Coverlet)]
    [InlineData(Microsoft)]
    public void Instrumented_method_reads_as_it_was_compiled(string tracker) => Assert.Equal(Describe(null), Describe(tracker));

    [Fact]
    public void Counter_of_the_application_is_kept() => Assert.NotEqual(Describe(null), Describe("App.Tracker"));

    private static string Describe(string? tracker)
    {
        var assembly = new PersistedAssemblyBuilder(new AssemblyName("App"), typeof(object).Assembly);
        var module = assembly.DefineDynamicModule("App");
        var type = module.DefineType("Code");
        var il = type.DefineMethod("Run", MethodAttributes.Public | MethodAttributes.Static, typeof(int), [typeof(int)]).GetILGenerator();
        EmitBody(il, tracker is null ? () => { } : DefineProbe(module.DefineType(tracker), il), hasDetour: tracker == Coverlet);
        type.CreateType();
        using var image = new MemoryStream();
        assembly.Save(image);
        var method = Assembly.Load(image.ToArray()).GetType("Code")!.GetMethod("Run")!;
        return CodeDigest.Of([], digest => new MethodText(digest, method, [.. CodeReader.Read(method)]).Describe());
    }

    private static void EmitBody(ILGenerator il, Action probe, bool hasDetour)
    {
        var (end, detour) = (il.DefineLabel(), il.DefineLabel());
        probe();
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Brtrue_S, hasDetour ? detour : end);
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Switch, [end, hasDetour ? detour : end]);
        il.Emit(OpCodes.Ldc_I4_7);
        probe();
        il.Emit(OpCodes.Starg_S, (byte)0);
        il.MarkLabel(end);
        probe();
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Ret);
        il.MarkLabel(detour);
        if (!hasDetour)
            return;
        probe();
        il.Emit(OpCodes.Br_S, end);
    }

    private static Action DefineProbe(TypeBuilder tracker, ILGenerator il)
    {
        var hits = tracker.DefineField("Begin", typeof(nint), FieldAttributes.Public | FieldAttributes.Static);
        var record = tracker.DefineMethod("RecordHit", MethodAttributes.Public | MethodAttributes.Static, typeof(void), [typeof(int)]);
        record.GetILGenerator().Emit(OpCodes.Ret);
        tracker.CreateType();
        return tracker.FullName == Microsoft ? Store : Call;

        void Store()
        {
            il.Emit(OpCodes.Ldsfld, hits);
            Array.ForEach([OpCodes.Ldc_I4_5, OpCodes.Add, OpCodes.Ldc_I4_1, OpCodes.Stind_I1], il.Emit);
        }

        void Call()
        {
            il.Emit(OpCodes.Ldc_I4, 300);
            il.Emit(OpCodes.Call, record);
        }
    }
}

using System.Reflection;
using System.Reflection.Emit;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Tests.Reading;

/// <summary>A reader gets an engine event in whichever way its code names it.</summary>
public sealed class MentionedEventTests
{
    [Theory]
    [InlineData(typeof(ByLambda))]
    [InlineData(typeof(ByBaseClass))]
    [InlineData(typeof(ByOverload))]
    [InlineData(typeof(ByService))]
    [InlineData(typeof(ByTable))]
    [InlineData(typeof(ByStoredName))]
    public void Reader_that_may_handle_the_event_names_it(Type reader) =>
        Assert.Equal([EngineEvents.Cancelled], MentionedEvents.UsesOf(reader).Names);

    [Theory]
    [InlineData(typeof(Sibling))]
    [InlineData(typeof(Canceller))]
    public void Reader_that_does_not_handle_the_event_names_none(Type reader) => Assert.Empty(MentionedEvents.UsesOf(reader).Names);

    [Fact]
    public void Helper_in_another_assembly_is_followed()
    {
        var reader = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Readers"), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule("Readers").DefineType("Reader");
        var code = reader.DefineMethod("Concerns", MethodAttributes.Static, typeof(bool), [typeof(object)]).GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Call, typeof(MentionedEventTests).GetMethod(nameof(IsCancellation))!);
        code.Emit(OpCodes.Ret);
        Assert.Equal([EngineEvents.Cancelled], MentionedEvents.UsesOf(reader.CreateType()).Names);
    }

    public static bool IsCancellation(object @event) => @event is CancelledCommand;

    private static class ByLambda
    {
        public static Func<object, Task<bool>> Concerns() => async e => await Task.FromResult(e) is CancelledCommand;
    }

    private abstract class Reader
    {
        public bool Read(object e) => Concerns(e);

        protected virtual bool Concerns(object e) => true;
    }

    private abstract class Reader<TEvent> : Reader
    {
        protected override bool Concerns(object e) => e is TEvent;
    }

    private sealed class ByBaseClass : Reader<CancelledCommand>;

    private sealed class Named : Reader
    {
        protected override bool Concerns(object e) => IsCancellation(e);
    }

    /// <summary>Shares its base class with a reader that names the event.</summary>
    private sealed class Sibling : Reader;

    private static class ByOverload
    {
        public static bool Concerns(CancelledCommand _) => true;
    }

    private interface IRule
    {
        bool Concerns(object e);
    }

    private sealed class Rule : IRule
    {
        bool IRule.Concerns(object e) => IsCancellation(e);
    }

    private sealed class ByService(IRule rule)
    {
        public bool Concerns(object e) => rule.Concerns(e);
    }

    private static class Tables
    {
        public static HashSet<Type> Wanted { get; } = [typeof(CancelledCommand)];
    }

    private static class ByTable
    {
        public static bool Concerns(object e) => Tables.Wanted.Contains(e.GetType());
    }

    private static class ByStoredName
    {
        public static bool Concerns(string type) => type is "daybook.command-cancelled.v1" or "reading";
    }

    private static class Canceller
    {
        public static Decision Cancel() => Decision.Nothing.Cancel("expiry");
    }
}

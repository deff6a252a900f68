using System.Numerics;

namespace Daybook.Releases.Keys;

[EventType("added.v1")]
public sealed record Added(int Amount);

public sealed record Cell(int Sum)
{
    public static Cell Create(Added e) => new(e.Amount);

    public Cell Apply(Added e) => new(Sum + e.Amount);
}

public enum Level { Low, High }

public readonly record struct CellName(string Value);

public sealed record CellId(Guid Value);

public readonly record struct Rate(decimal Percent);

public sealed record ByString(string Cell, int Amount);
public sealed record ByGuid(Guid Cell, int Amount);
public sealed record ByInt(int Cell, int Amount);
public sealed record ByLong(long Cell, int Amount);
public sealed record ByDecimal(decimal Cell, int Amount);
public sealed record ByDouble(double Cell, int Amount);
public sealed record ByFloat(float Cell, int Amount);
public sealed record ByChar(char Cell, int Amount);
public sealed record ByDay(DateOnly Cell, int Amount);
public sealed record ByClock(TimeOnly Cell, int Amount);
public sealed record ByTime(DateTime Cell, int Amount);
public sealed record ByMoment(DateTimeOffset Cell, int Amount);
public sealed record BySpan(TimeSpan Cell, int Amount);
public sealed record ByEnum(Level Cell, int Amount);
public sealed record ByVersion(Version Cell, int Amount);
public sealed record ByBigInteger(BigInteger Cell, int Amount);
public sealed record ByName(CellName Cell, int Amount);
public sealed record ById(CellId Cell, int Amount);
public sealed record ByRate(Rate Cell, int Amount);
public sealed record ByNullable(int? Cell, int Amount);

public static class CellHandlers
{
    public static Decision Handle(ByString command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByGuid command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByInt command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByLong command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByDecimal command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByDouble command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByFloat command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByChar command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByDay command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByClock command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByTime command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByMoment command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(BySpan command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByEnum command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByVersion command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByBigInteger command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByName command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ById command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByRate command, Cell? cell) => Decision.Emit(new Added(command.Amount));
    public static Decision Handle(ByNullable command, Cell? cell) => Decision.Emit(new Added(command.Amount));
}
